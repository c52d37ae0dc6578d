services: {lb: {image: nginx}, blue: {image: 'a:1'}, green: {image: 'a:2'}}
