/** What the extensions add to the exports of the `faultline` package. */
export * from './in-process/api.ts';
export * from './simulation/api.ts';
export * from './web-apps/api.ts';
