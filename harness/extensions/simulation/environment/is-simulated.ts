/** Whether a request or a stored run is on virtual time. It has no imports, so that the report's page can use it too. */
export const isSimulated = (environment: string | undefined): boolean => environment === 'simulated';
