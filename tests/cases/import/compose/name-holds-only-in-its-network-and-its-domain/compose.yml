services: { db: {image: postgres}, other: {image: postgres, networks: {blog: {aliases: [db]}}}, shop: {image: a, networks: [default], environment: ['DSN=postgres://db/a']} }
