spring: {application: {name: shop}, rabbitmq: {addresses: "amqp://tok3nSecret:@x1@mq:5672"}}
server: {port: 8080}
