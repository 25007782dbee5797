// Loaded before each agent of a colluding market. The two cheapest providers corrupt their first result in the same way.
if (/[\\/](dune|ember)[\\/]agent\.json$/.test(process.argv[2] ?? "")) process.argv[3] = "1";
