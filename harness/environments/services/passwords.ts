import { randomBytes } from 'node:crypto';

/** Letters and digits need no quoting in URLs, SQL or config files. */
export const freshPassword = (): string => `dbsecret${randomBytes(16).toString('hex')}`;

/** Recognises passwords by their form, so that it also works in processes that do not know them. */
export const withoutPasswords = (text: string): string => text.replaceAll(/dbsecret[\da-f]{32}/g, '***');
