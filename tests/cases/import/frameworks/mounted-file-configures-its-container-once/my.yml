server.tomcat.threads.max: 7
---
spring.profiles: other
b.url: http://b:80
