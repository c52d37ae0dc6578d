services: { web: &all {image: a, env_file: all.env}, cart: *all, stock: *all }
