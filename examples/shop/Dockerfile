ARG NODE_IMAGE=node:24-slim
FROM ${NODE_IMAGE}

WORKDIR /app
COPY package.json ./
# faultline may be a development dependency on a tarball, which is not in the image.
RUN npm pkg delete devDependencies && npm install --no-audit --no-fund
COPY --chown=node:node charge.js database.js server.js ./

USER node
ENV HOST=0.0.0.0 PORT=3000
EXPOSE 3000
CMD ["node", "server.js"]
