services: {shop: {image: a, environment: {JDK_JAVA_OPTIONS: -Dserver.tomcat.threads.max=40, JAVA_TOOL_OPTIONS: -Dserver.tomcat.threads.max=20}}}
