import io

import pandas as pd

lines = (f"2026-{n % 12 + 1:02}-{n % 28 + 1:02},{'NSEW'[n % 7 % 4]},{n * 7919 % 1009 / 7}" for n in range(500))
sales = pd.read_csv(io.StringIO("\n".join(["day,region,amount", *lines])), parse_dates=["day"])

totals = sales.groupby("region").amount.agg(["sum", "std", "median"])
monthly = sales.set_index("day").tz_localize("America/New_York").amount.resample("ME").mean()

print(sales.describe(), sales.dtypes, sales.region.value_counts(), sales.sample(3))
print(sales.merge(totals, on="region", how="outer").to_csv())
print(sales.pivot_table("amount", sales.day.dt.quarter, "region").stack().to_json())
print(monthly.rolling(3).var().to_csv(), monthly.ewm(span=4).mean().to_csv())
