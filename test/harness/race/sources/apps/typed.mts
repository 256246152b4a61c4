// @ts-nocheck: it runs in a temporary project.
import pg from 'pg';
import { serve } from './serve.mjs';

interface Note {
  id: string;
  body: string;
}

const pool: pg.Pool = new pg.Pool({ connectionString: process.env.POSTGRES_URL });

await serve(async (): Promise<void> => {
  await pool.query<Note>('select * from notes where id = $1', ['@here']);
});
