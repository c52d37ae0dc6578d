services:
  shop: {image: acme/shop, ports: ["80:80"], environment: {PDF_URL: "http://pdf:3000", DB_URL: "postgres://db/x"}}
  pdf: {image: acme/puppeteer-pdf, expose: [3000]}
  db: {image: postgres}
