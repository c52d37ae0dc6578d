services:
      a: {image: a, networks: [one], environment: {DB_HOST: db}}
      b: {image: b, networks: [two], environment: {DB_HOST: db, A_URL: 'http://shop-a-1'}}
      first: {image: postgres, networks: {one: {aliases: [db]}}}
      second: {image: postgres, networks: {two: {aliases: [db]}}}
