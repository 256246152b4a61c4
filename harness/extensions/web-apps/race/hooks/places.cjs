/** Translates a frame of the running code into a line of a source file, or into the reason why it has none. */
'use strict';
const { createHash } = require('node:crypto');
const { readFileSync, statSync } = require('node:fs');
const { SourceMap } = require('node:module');
const { dirname, relative, resolve } = require('node:path');
const { libraryOf, pathOf } = require('./stack.cjs');

/**
 * @typedef {{ file: string, line: number | null, function?: string | undefined, why?: never, subject?: never }} Line
 * @typedef {{ why: 'library', subject: string } | { why: 'unmapped', subject?: never }} NoLine
 * @typedef {Line | NoLine} Place
 * @typedef {(site: NodeJS.CallSite) => Place | undefined} Translator
 */

const outputDirectory = /(^|\/)(dist|build|out|\.next|\.output)\//;
const compilerOutput =
  /__webpack_require__|__toESM|__awaiter|exports, ["']__esModule|^\/\/(#region)? \S*node_modules\/|^.{2000}/m;
/** @type {Place} */
const unmapped = { why: 'unmapped' };
/**
 * By script: the function that translates its frames.
 * @type {Map<string, Translator>}
 */
const translators = new Map();

/**
 * Undefined for the frames of Node.js and of this hook.
 * @param {NodeJS.CallSite} site
 */
function placeOf(site) {
  const name = site.getFileName();
  if (!name) return site.isEval() ? unmapped : undefined;
  if (name.startsWith('node:') || name.startsWith(__dirname)) return undefined;
  if (!translators.has(name)) translators.set(name, translatorOf(name, site));
  return translators.get(name)?.(site);
}

/** @param {string} file */
const read = (file) => readFileSync(file, 'utf8');

/**
 * @param {string} name
 * @param {NodeJS.CallSite} first
 * @returns {Translator}
 */
function translatorOf(name, first) {
  const library = libraryOf(name);
  if (library !== undefined) return () => library;
  const translate = unlessFailing(() => scriptTranslator(pathOf(name), first));
  /** @type {Map<number, Place>} */
  const places = new Map();
  return (site) => {
    const position = site.getPosition();
    if (!places.has(position)) places.set(position, unlessFailing(() => translate?.(site)) ?? unmapped);
    return places.get(position);
  };
}

/**
 * @template T
 * @param {() => T} action
 */
function unlessFailing(action) {
  try {
    return action();
  } catch {
    return undefined;
  }
}

/**
 * @param {string} file
 * @param {NodeJS.CallSite} first
 * @returns {Translator | undefined}
 */
function scriptTranslator(file, first) {
  const stored = read(file);
  const isUnchanged = first.getScriptHash?.() === createHash('sha256').update(stored).digest('hex');
  const code = isUnchanged ? stored : runningCode(file);
  if (code === undefined) return undefined;
  const mapUrl = [...code.matchAll(/^\/\/# sourceMappingURL=(.+)/gm)].at(-1)?.[1];
  if (mapUrl !== undefined) return mapTranslator(file, mapUrl);
  if (outputDirectory.test(relative('.', file)) || compilerOutput.test(code)) return undefined;
  if (!keepsPositions(stored, code)) return undefined;
  return (site) => ({ file, line: site.getLineNumber(), function: site.getFunctionName() ?? undefined });
}

/**
 * Node.js strips types by overwriting them with blanks, and in rare places with punctuation.
 * @param {string} stored
 * @param {string} code
 */
function keepsPositions(stored, code) {
  const before = stored.replace(/^\uFEFF/, '');
  const after = code.replace(/^\uFEFF/, '');
  return before === after || before.split('').every((one, at) => after[at] === one || /[\s;()]/.test(after.charAt(at)));
}

/**
 * A loader such as tsx compiles in memory. This session is within the thread, and opens no port.
 * @param {string} file
 * @returns {string | undefined}
 */
function runningCode(file) {
  const session = new (require('node:inspector').Session)();
  /** @type {string[]} */
  const ids = [];
  let code;
  session.connect();
  try {
    session.on('Debugger.scriptParsed', ({ params }) => {
      if (unlessFailing(() => pathOf(params.url)) === file) ids.push(params.scriptId);
    });
    session.post('Debugger.enable');
    session.post(
      'Debugger.getScriptSource',
      { scriptId: ids.sort((a, b) => Number(b) - Number(a))[0] },
      (_, /** @type {any} */ result) => {
        code = result?.scriptSource;
      },
    );
    return code;
  } finally {
    session.disconnect();
  }
}

/**
 * @param {string} script
 * @param {string} url
 * @returns {Translator}
 */
function mapTranslator(script, url) {
  const isInline = url.startsWith('data:');
  const mapFile = isInline ? script : resolve(dirname(script), decodeURIComponent(url));
  const payload = JSON.parse(
    isInline ? Buffer.from(url.slice(url.indexOf(',') + 1), 'base64').toString() : read(mapFile),
  );
  const map = new SourceMap(payload);
  return (site) => {
    const line = (site.getLineNumber() ?? 0) - 1;
    const entry = map.findEntry(line, (site.getColumnNumber() ?? 0) - 1);
    const { generatedLine, originalSource, originalLine } = /** @type {import('node:module').SourceMapping} */ (entry);
    // A compiler's own helpers have no entry, so the search ends in the code before them.
    if (generatedLine !== line) return undefined;
    const library = libraryOf(originalSource);
    if (library !== undefined) return library;
    const file = resolve(dirname(mapFile), payload.sourceRoot ?? '', pathOf(originalSource));
    const content = payload.sourcesContent?.[payload.sources.indexOf(originalSource)];
    const isCurrent = content ? content === read(file) : statSync(file).mtimeMs <= statSync(script).mtimeMs;
    return isCurrent ? { file, line: originalLine + 1 } : undefined;
  };
}

module.exports = { placeOf };
