# npm run build -- quorate --deb && docker build --tag quorate --file packaging/Dockerfile dist
FROM debian:bookworm-slim
COPY quorate_*.deb /tmp/
RUN apt-get update && apt-get install -y --no-install-recommends tini /tmp/quorate_*.deb && rm -rf /tmp/quorate_*.deb /var/lib/apt/lists/*
USER quorate
WORKDIR /var/lib/quorate
VOLUME /var/lib/quorate
ENTRYPOINT ["tini", "--", "quorate"]
CMD ["--help"]
