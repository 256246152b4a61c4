/** The environment in the records of runs on virtual time. Reports must recognize it even if this build lacks it. */
export const virtualEnvironment = 'simulated';
