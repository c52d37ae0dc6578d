services: { b: {environment: ['URL=http://a']}, a: {environment: ['URL=http://b']}, web: {environment: ['URL=http://a']} }
