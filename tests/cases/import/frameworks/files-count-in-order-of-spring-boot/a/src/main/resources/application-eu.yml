server.tomcat.threads.max: 12
