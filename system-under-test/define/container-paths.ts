import { z } from 'zod';

/** In a container of the user's image. */
export const containerPath = /^(\/\.?\w[\w.-]*)+$/;

export const containerDirectory = z.string().regex(containerPath, 'expected an absolute path, as in /var/lib/store');
