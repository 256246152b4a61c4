# The build context is your project. Workers need the same source files as the machine that submits.
ARG NODE_IMAGE=node:24-slim
FROM ${NODE_IMAGE}

# Install the programs that your nodes need here.

WORKDIR /project
RUN chown node:node .
USER node
COPY --chown=node:node . .
RUN npm ci --include=dev --no-audit --no-fund

# Not npx, so that the worker itself receives SIGTERM and returns its jobs.
CMD ["node_modules/.bin/faultline", "worker"]
