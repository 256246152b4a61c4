import { expect, test } from 'vitest';
import { type Files, initialized, knexProject, packageJson } from './projects.ts';

const address = '--host {{host}} --port {{clientPort}}';
const api = { 'app/main.py': 'api = FastAPI()', 'requirements.txt': 'SQLAlchemy\npsycopg[binary]>=3\n' };
const factory = (framework: string): string => `def build():\n    app = ${framework}()\n    return app\n`;
const flask = { 'shop/__init__.py': factory('Flask') };
const workspace = { 'pyproject.toml': '', '../uv.lock': '', '../pyproject.toml': '[tool.uv.workspace]' };

test.each<[string, Files]>([
  [`app: python3 -m uvicorn app.main:api ${address}`, api],
  [`app: uv run python -m uvicorn app.main:api ${address}`, { ...api, ...workspace }],
  [`app: python3 -m uvicorn --factory main:build ${address}`, { 'main.py': factory('FastAPI') }],
  [`app: python3 -m uvicorn main:web ${address}`, { 'main.py': `${factory('FastAPI')}web = build()` }],
  [`app: python3 -m flask --app shop:build run --no-reload ${address}`, flask],
  ['migrate: python3 -m alembic upgrade head', { ...api, 'alembic.ini': '' }],
  ['migrate: python3 -m flask --app shop:build db upgrade', { ...flask, 'migrations/alembic.ini': '' }],
  ['app: npm start', { ...api, ...knexProject(), ...packageJson({ dependencies: { knex: '3' } }) }],
])('guesses %s', async (guess, files) => {
  const { guesses } = await initialized(files);
  expect(guesses.map(({ what }) => what)).toContain(guess);
});

test.each(['\n', '\r\n'])("Pydantic's settings are set (%j)", async (lineEnd) => {
  const settings = `class Settings(BaseSettings):
    model_config = SettingsConfigDict(env_prefix="shop_")

    postgres_server: str
    POSTGRES_PORT: int = 5432
    title: str
class Form(BaseModel):
    db_name: str`.replaceAll('\n', lineEnd);
  const { roles, hazards } = await initialized({ ...api, 'alembic.ini': '', 'app/config.py': settings });
  expect(roles.app?.environment).toEqual({
    SHOP_POSTGRES_SERVER: '{{services.db.host}}',
    SHOP_POSTGRES_PORT: '{{services.db.port}}',
    PGHOST: '{{services.db.host}}',
    PGPORT: '{{services.db.port}}',
    PGUSER: '{{services.db.user}}',
    PGPASSWORD: '{{services.db.password}}',
    PGDATABASE: '{{services.db.database}}',
  });
  expect(hazards).toEqual([]);
});

test.each([
  ['', api['requirements.txt'], 'postgresql+psycopg'],
  ['postgresql+asyncpg://db', api['requirements.txt'], 'postgresql+asyncpg'],
  ['mysql://db', 'Flask-SQLAlchemy\nPyMySQL', 'mysql+pymysql'],
  ['', 'asyncpg', '{{urls.db}}'],
])('the URL %j with the packages %j starts with %s', async (url, packages, scheme) => {
  const { roles } = await initialized({ ...api, 'requirements.txt': packages, '.env': `DATABASE_URL=${url}` });
  expect(roles.app?.environment?.DATABASE_URL?.split(':')[0]).toBe(scheme);
});
