services:
  web: {image: a, scale: 3, depends_on: [old]}
  old: {image: a}
  new: {image: a}
  gone: {image: a}
---
services:
  web: {scale: !reset 0, depends_on: !override [new]}
  gone: !reset {}
