import bz2, datetime, hashlib, lzma, os, pathlib, random, sqlite3, time, uuid, zlib, zoneinfo

print(random.random(), random.gauss(), os.urandom(8), uuid.uuid4())
print(time.time_ns(), time.perf_counter_ns(), datetime.datetime.now())
for zone in ("Europe/Berlin", "Australia/Lord_Howe"):
    print(datetime.datetime.fromtimestamp(2**32, zoneinfo.ZoneInfo(zone)))

source = pathlib.Path(__file__).read_bytes()
for module in (zlib, bz2, lzma):
    pathlib.Path(f"{module.__name__}.bin").write_bytes(module.compress(source))
print(os.listdir(), hashlib.sha3_256(source).hexdigest(), hashlib.blake2b(source).hexdigest())
print(sqlite3.connect(":memory:").execute("select random(), 1.0 / 3, date('2024-02-29', '+1 year')").fetchall())
