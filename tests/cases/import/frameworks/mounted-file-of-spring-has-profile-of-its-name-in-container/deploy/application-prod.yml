server.tomcat.threads.max: 7
