services: { shop: {image: a, command: '--cart=http://cart --db postgres://one.example.com/a -Dcache=redis://two.example.com --tax-url=http://tax'}, cart: {image: a} }
