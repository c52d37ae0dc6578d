server.tomcat.threads.max: ${THREADS:5}
