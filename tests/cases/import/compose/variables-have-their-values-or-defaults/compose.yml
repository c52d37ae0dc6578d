services:
  db: {image: postgres}
  s0x: {image: a, scale: "$TAG"}
  s1x: {image: a, scale: "$TAG$TAG"}
  s2x: {image: a, scale: "${TAG:-7}"}
  s3x: {image: a, scale: "${NONE:-${V-7}}"}
  s4x: {image: a, scale: "${EMPTY:-3}"}
  s5x: {image: a, scale: "${EMPTY-3}"}
  s6x: {image: a, scale: "${TAG:+5}"}
  s7x: {image: a, scale: "${NONE:+5}"}
  s8x: {image: a, scale: "${NONE:?must be set}"}
  s9x: {image: a, scale: "$$TAG"}
  s10x: {image: a, scale: "${OPEN"}
  s11x: {image: a, scale: "$LITERAL"}
  written: {image: a, environment: [PLACE=$URL]}
  passed: {image: a, environment: [URL]}
