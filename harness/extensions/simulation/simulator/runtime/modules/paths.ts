/** The conversions are cached, since each start of a program repeats them for thousands of modules. */
import { dirname, isAbsolute } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { ThreadCache } from './thread-cache.ts';

const paths = new ThreadCache<string>();
const urls = new ThreadCache<string>();
const directories = new ThreadCache<string>();

export const fileOf = (url: string): string => paths.get(url, fileURLToPath);
export const urlOf = (file: string): string => urls.get(file, () => pathToFileURL(file).href);
export const directoryOf = (file: string): string => directories.get(file, dirname);
export const isPath = (request: string): boolean => /^\.\.?([/\\]|$)/.test(request) || isAbsolute(request);
export const isInstalled = (path: string): boolean => /[/\\]node_modules[/\\]/.test(path);
