/** Appends reports to the harness's log. See ../attribution/hook-log.ts for the format. */
'use strict';
const { constants, closeSync, existsSync, openSync, writeSync } = require('node:fs');

const path = /** @type {string} */ (process.env.FAULTLINE_CALL_LOG);

/**
 * A hook must never fail the application. Without its reports, the harness falls back to silence.
 * @template T
 * @param {() => T} action
 */
function attempt(action) {
  try {
    return action();
  } catch {
    return undefined;
  }
}

/**
 * The file is not kept open, because the application may close or count its descriptors.
 * @param {object} report
 */
function append(report) {
  attempt(() => {
    const descriptor = openSync(path, constants.O_WRONLY | constants.O_APPEND);
    try {
      writeSync(descriptor, `${JSON.stringify(report)}\n`);
    } finally {
      closeSync(descriptor);
    }
  });
}

const wantsOrigins = () => existsSync(`${path}.lines`);

module.exports = { append, attempt, wantsOrigins };
