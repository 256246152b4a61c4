throw new Error('failed to load');
