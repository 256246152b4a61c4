/** Reads the call stack, and tells libraries from the user's code. */
'use strict';
const { fileURLToPath } = require('node:url');

/** These send statements on behalf of their caller. Above any other library, the user's frame may be a mere middleware. */
const dataLibraries = new Set(
  `pg pg-pool postgres mysql2 ioredis redis @redis standard-as-callback
   knex tarn drizzle-orm @prisma .prisma kysely typeorm tslib sequelize sequelize-pool retry-as-promised
   @opentelemetry`.split(/\s+/),
);

/**
 * @param {Function | undefined} above
 * @param {number} maxDepth
 */
function callSites(above, maxDepth) {
  const { prepareStackTrace, stackTraceLimit } = Error;
  try {
    Error.prepareStackTrace = (_, sites) => sites;
    Error.stackTraceLimit = maxDepth;
    const holder = /** @type {{ stack: NodeJS.CallSite[] }} */ ({});
    Error.captureStackTrace(holder, above);
    return holder.stack;
  } finally {
    Error.prepareStackTrace = prepareStackTrace;
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** @param {string} name */
const pathOf = (name) => (name.startsWith('file:') ? fileURLToPath(name) : name);

/**
 * @param {string} path
 * @returns {{ why: 'library', subject: string } | undefined}
 */
function libraryOf(path) {
  const subject = /.*\bnode_modules\/([^/]+)/.exec(path)?.[1];
  if (subject !== undefined) return { why: 'library', subject };
  // Prisma can copy its runtime into the project.
  return /\/prisma\/(.*\/)?runtime\//.test(path) ? { why: 'library', subject: '@prisma' } : undefined;
}

module.exports = { callSites, dataLibraries, libraryOf, pathOf };
