services:
  more:
    image: example/more:${TAG:-1}
    volumes:
      - ./files:/files
