/**
 * The functions, classes and objects of Node that a program may use as they are. Whatever is neither listed here nor
 * replaced for each node is refused, so that a new API of Node cannot reach the host's clock, randomness or I/O.
 */
export interface KnownMembers {
  /** Patched for the whole thread, or built only on what is. A patch may be a refusal. */
  readonly patched?: string;
  /** Independent of time, randomness and I/O. */
  readonly pure?: string;
}

/** Modules that only compute, or that are internal parts of a listed module. */
export const pureModules =
  /^((assert|path|readline)(\/.*)?|stream(\/(consumers|promises|web))?|constants|events|punycode|querystring|string_decoder|util\/types|_(http|stream|tls)_.*)$/;

export const knownApis: Readonly<Record<string, KnownMembers>> = {
  globalThis: {
    patched: `AbortSignal Atomics BroadcastChannel CompressionStream Crypto Date DecompressionStream Event File
      FinalizationRegistry Intl Math MessageChannel MessagePort Navigator Performance PerformanceObserver
      SubtleCrypto Temporal WeakRef WebAssembly WebSocket clearImmediate clearInterval clearTimeout
      console crypto fetch global globalThis localStorage navigator performance process queueMicrotask
      setImmediate setInterval setTimeout`,
    pure: `AbortController AggregateError Array ArrayBuffer AsyncDisposableStack BigInt BigInt64Array
      BigUint64Array Blob Boolean Buffer ByteLengthQueuingStrategy CloseEvent CountQueuingStrategy
      CryptoKey CustomEvent DOMException DataView DisposableStack Error ErrorEvent EvalError EventTarget
      Float16Array Float32Array Float64Array FormData Function Headers Int16Array Int32Array Int8Array
      Iterator JSON Map MessageEvent Number Object PerformanceEntry PerformanceMark PerformanceMeasure
      PerformanceObserverEntryList PerformanceResourceTiming Promise Proxy QuotaExceededError RangeError
      ReadableByteStreamController ReadableStream ReadableStreamBYOBReader ReadableStreamBYOBRequest
      ReadableStreamDefaultController ReadableStreamDefaultReader ReferenceError Reflect RegExp Request
      Response Set SharedArrayBuffer Storage String SuppressedError Symbol SyntaxError TextDecoder
      TextDecoderStream TextEncoder TextEncoderStream TransformStream TransformStreamDefaultController
      TypeError URIError URL URLPattern URLSearchParams Uint16Array Uint32Array Uint8Array
      Uint8ClampedArray WeakMap WeakSet WritableStream WritableStreamDefaultController
      WritableStreamDefaultWriter atob btoa decodeURI decodeURIComponent encodeURI encodeURIComponent
      escape eval gc isFinite isNaN parseFloat parseInt structuredClone unescape`,
  },
  async_hooks: {
    patched: 'AsyncLocalStorage createHook',
    pure: 'AsyncResource asyncWrapProviders executionAsyncId executionAsyncResource triggerAsyncId',
  },
  buffer: {
    patched: 'File',
    pure: 'Blob Buffer SlowBuffer atob btoa constants isAscii isLatin1 isUtf8 resolveObjectURL transcode',
  },
  child_process: { patched: 'ChildProcess exec execFile execFileSync execSync fork spawn spawnSync' },
  console: { pure: 'Console' },
  crypto: {
    patched: `DiffieHellman DiffieHellmanGroup ECDH Sign argon2 checkPrime createDiffieHellman
      createDiffieHellmanGroup createECDH createSign decapsulate diffieHellman encapsulate generateKey
      generateKeyPair generateKeyPairSync generateKeySync generatePrime generatePrimeSync getDiffieHellman
      getRandomValues hkdf pbkdf2 prng pseudoRandomBytes publicEncrypt randomBytes randomFill
      randomFillSync randomInt randomUUID randomUUIDv7 rng scrypt sign subtle verify webcrypto`,
    pure: `Certificate Cipher Cipheriv Decipher Decipheriv Hash Hmac KeyObject Verify X509Certificate
      argon2Sync checkPrimeSync constants createCipher createCipheriv createDecipher createDecipheriv
      createHash createHmac createMac createPrivateKey createPublicKey createSecretKey createVerify
      getCipherInfo getCiphers getCurves getFips getHashes getMacs hash hkdfSync parsePKCS12 pbkdf2Sync
      privateDecrypt privateEncrypt publicDecrypt scryptSync secureHeapUsed timingSafeEqual`,
  },
  dgram: { patched: 'Socket createSocket' },
  diagnostics_channel: {
    patched: 'BoundedChannel Channel boundedChannel channel hasSubscribers subscribe tracingChannel unsubscribe',
  },
  dns: {
    patched: `Resolver getDefaultResultOrder getServers lookup lookupService promises resolve resolve4 resolve6
      resolveAny resolveCaa resolveCname resolveMx resolveNaptr resolveNs resolvePtr resolveSoa resolveSrv
      resolveTlsa resolveTxt reverse setDefaultResultOrder setServers`,
  },
  'dns/promises': {
    patched: `Resolver getDefaultResultOrder getServers lookup lookupService resolve resolve4 resolve6 resolveAny
      resolveCaa resolveCname resolveMx resolveNaptr resolveNs resolvePtr resolveSoa resolveSrv
      resolveTlsa resolveTxt reverse setDefaultResultOrder setServers`,
  },
  fs: { pure: 'Dirent Stats _toUnixTimestamp constants' },
  'fs/promises': { pure: 'constants' },
  http: {
    patched: `Agent ClientRequest Server ServerResponse WebSocket _connectionListener createServer get globalAgent
      request`,
    pure: `CloseEvent IncomingMessage METHODS MessageEvent OutgoingMessage STATUS_CODES setMaxIdleHTTPParsers
      validateHeaderName validateHeaderValue isValidHeaderName isValidHeaderValue websocketMask websocketUnmask`,
  },
  http2: {
    patched: 'connect createSecureServer createServer performServerHandshake',
    pure: `Http2ServerRequest Http2ServerResponse constants getDefaultSettings getPackedSettings
      getUnpackedSettings`,
  },
  https: { patched: 'Agent Server createServer get globalAgent request' },
  module: { pure: 'SourceMap builtinModules constants isBuiltin stripTypeScriptTypes wrap wrapper' },
  net: {
    patched: `Server Socket Stream connect createConnection createServer setDefaultAutoSelectFamily
      setDefaultAutoSelectFamilyAttemptTimeout`,
    pure: `BlockList SocketAddress _normalizeArgs _setSimultaneousAccepts getDefaultAutoSelectFamily
      getDefaultAutoSelectFamilyAttemptTimeout isIP isIPv4 isIPv6`,
  },
  os: { pure: 'arch constants endianness machine platform type' },
  perf_hooks: {
    patched: 'Performance eventLoopUtilization monitorEventLoopDelay performance timerify',
    pure: `PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserverEntryList
      PerformanceResourceTiming constants createHistogram importHistogram`,
  },
  process: { patched: 'emit hrtime uptime', pure: 'allowedNodeEnvironmentFlags config features release versions' },
  sea: { pure: 'getAsset getAssetAsBlob getAssetKeys getRawAsset isSea' },
  sqlite: { pure: 'Session Statement StatementSync constants' },
  timers: {
    patched: `_unrefActive active clearImmediate clearInterval clearTimeout enroll promises setImmediate
      setInterval setTimeout unenroll`,
  },
  'timers/promises': { patched: 'scheduler setImmediate setInterval setTimeout' },
  tls: {
    patched: 'Server TLSSocket connect createServer',
    pure: `SecureContext checkServerIdentity convertALPNProtocols createSecureContext getCACertificates
      getCertificateCompressionAlgorithms getCiphers rootCertificates`,
  },
  url: {
    pure: `URL URLPattern URLSearchParams Url domainToASCII domainToUnicode fileURLToPath fileURLToPathBuffer
      format parse resolve resolveObject urlToHttpOptions`,
  },
  util: {
    pure: `MIMEParams MIMEType TextDecoder TextEncoder _errnoException _exceptionWithHostPort _extend aborted
      callbackify convertProcessSignalToExitCode debug debuglog deprecate diff format formatWithOptions
      getCallSite getCallSites getSystemErrorMap getSystemErrorMessage getSystemErrorName inherits inspect
      isArray isBoolean isBuffer isDate isDeepStrictEqual isError isFunction isNull isNullOrUndefined
      isNumber isObject
      isPartialDeepStrictEqual isPrimitive isRegExp isString isSymbol isUndefined markPromiseAsHandled parseEnv
      promisify stripVTControlCharacters styleText toUSVString types`,
  },
  v8: {
    pure: `DefaultDeserializer DefaultSerializer Deserializer Serializer cachedDataVersionTag deserialize
      isStringOneByteRepresentation serialize startupSnapshot`,
  },
  vm: {
    patched: 'Script compileFunction createContext createScript runInContext runInNewContext runInThisContext',
    pure: 'constants isContext',
  },
  worker_threads: {
    patched: 'BroadcastChannel MessageChannel MessagePort Worker receiveMessageOnPort',
    pure: 'isMarkedAsUntransferable markAsUncloneable markAsUntransferable',
  },
  zlib: {
    patched: `BrotliCompress BrotliDecompress Deflate DeflateRaw Gunzip Gzip Inflate InflateRaw Unzip ZstdCompress
      ZstdDecompress brotliCompress brotliDecompress createBrotliCompress createBrotliDecompress
      createDeflate createDeflateRaw createGunzip createGzip createInflate createInflateRaw createUnzip
      createZstdCompress createZstdDecompress deflate deflateRaw gunzip gzip inflate inflateRaw unzip
      zstdCompress zstdDecompress`,
    pure: `brotliCompressSync brotliDecompressSync codes constants crc32 crc32c deflateRawSync deflateSync gunzipSync
      gzipSync inflateRawSync inflateSync unzipSync zstdCompressSync zstdDecompressSync`,
  },
};
