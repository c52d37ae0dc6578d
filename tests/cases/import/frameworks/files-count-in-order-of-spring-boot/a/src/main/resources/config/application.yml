server.tomcat.threads.max: 33
