# The image of `quorate compose`. Its context is the folder of the installed npm package.
ARG NODE_VERSION
FROM node:${NODE_VERSION}-bookworm-slim
COPY . /opt/quorate
ENV HOME=/tmp
USER node
ENTRYPOINT ["node", "/opt/quorate/packages/cli/bin/quorate.mjs"]
