services:
  postgres:
    image: postgres:17
    environment:
      POSTGRES_PASSWORD: shop
    ports:
      - 127.0.0.1:5432:5432
  gomq:
    build:
      context: ../..
      dockerfile: apps/broker/Dockerfile
    init: true
    ports:
      - 127.0.0.1:9000:9000
