"""Parses a CSV file of two million lines, and adds it up by group."""
import io

import pandas as pd

lines = "".join(f"shop{n * 7919 % 23},item{n % 311},{n % 997}\n" for n in range(50_000))
sales = pd.read_csv(io.StringIO("shop,item,amount\n" + lines * 40))
print(sales.groupby(["shop", "item"])["amount"].sum().groupby("shop").max().to_csv())
