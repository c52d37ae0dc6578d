services: {edge: {image: nginx}, blue: &it {image: a, networks: {n: {aliases: [app]}}}, green: *it}
