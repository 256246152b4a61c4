import asyncio
import os

from serve import serve
from sqlalchemy import Column, NullPool, Text, create_engine, make_url, text
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
from sqlalchemy.orm import Session, declarative_base


class Note(declarative_base()):
    __tablename__ = "notes"
    id = Column(Text, primary_key=True)


def url(driver, variable="POSTGRES_URL"):
    return make_url(os.environ[variable]).set(drivername=driver, query={})


engines = [create_engine(url("postgresql+" + driver)) for driver in ["psycopg2", "psycopg"]]
async_engines = [create_async_engine(url("postgresql+" + one), poolclass=NullPool) for one in ["asyncpg", "psycopg"]]
mysql = create_engine(url("mysql+pymysql", "MYSQL_URL"))
with mysql.connect() as setup:
    setup.execute(text("create table if not exists notes (id int primary key)"))


async def async_statements(engine):
    async with AsyncSession(engine) as session:
        session.add(Note(id="@none"))
        await session.get(Note, "@here")


def statements():
    for engine in engines:
        with Session(engine) as session:
            session.add(Note(id="@none"))
            session.get(Note, "@here")
            session.add(Note(id="@next"))
            session.flush()
    for engine in async_engines:
        asyncio.run(async_statements(engine))
    with mysql.connect() as connection:
        connection.execute(text("select :id from notes"), {"id": "@same"})
        connection.execute(text("select :id from notes"), {"id": "@same"})


serve(statements)
