services: {shop: {image: a, command: 'sh -c "java -jar a.jar --server.tomcat.threads.max=7"'}}
