const [payments, bug] = process.argv.slice(2);

if (bug === 'failed-seed') throw new Error('no such account');
await fetch(`${payments}/accounts/shop`, { method: 'POST' });
