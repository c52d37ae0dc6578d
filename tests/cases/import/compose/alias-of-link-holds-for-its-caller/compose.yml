services: { a: {links: ['one:data'], environment: [DB_HOST=data]}, b: {links: ['two:data'], environment: [DB_HOST=data]}, one: {image: mysql}, two: {image: mysql} }
