services:
  edge: {image: kong, depends_on: [db, left, right]}
  db: {image: postgres}
  left: {image: a, depends_on: [card-gateway]}
  right: {image: a}
  card-gateway: {image: a, depends_on: [bank, fraud]}
  bank: {image: a}
  fraud: {image: a}
