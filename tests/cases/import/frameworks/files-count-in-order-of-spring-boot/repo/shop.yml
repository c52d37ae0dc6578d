server.tomcat.threads.max: 13
