spring:
  application: {name: shop}
server.tomcat.threads.max: 7
