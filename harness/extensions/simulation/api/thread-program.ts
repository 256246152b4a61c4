/** The program of simulation threads. It is in this layer because it loads the config, which imports `faultline`. */
export const threadProgram = new URL('./seeds-thread.ts', import.meta.url);

export const shrinkProgram = new URL('./shrink-thread.ts', import.meta.url);
