services: {shop: &it {image: a, volumes: ['./application.yml:/config/application.yml', './application-a.yml:/config/application-a.yml']}, canary: *it}
