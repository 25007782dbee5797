# /// script
# requires-python = ">=3.13"
# ///

# Are two groups really different, or is it chance? Mixes them a thousand times and counts how often chance does as much.
import csv
import random
from statistics import fmean

SHUFFLES = 1_000
ONE, OTHER = "Adelie", "Chinstrap"

random.seed(1)
with open("penguins.csv") as file:
    penguins = [row for row in csv.DictReader(file) if row["species"] in (ONE, OTHER)]

print(f"measure,{ONE},{OTHER},by chance")
for measure in ("beak_length", "beak_depth", "flipper_length", "body_mass"):
    ones = [float(row[measure]) for row in penguins if row["species"] == ONE]
    others = [float(row[measure]) for row in penguins if row["species"] == OTHER]
    everybody, total = ones + others, sum(ones + others)

    def difference(group):
        mean = sum(group) / len(group)
        return abs(mean - (total - sum(group)) / (len(everybody) - len(group)))

    seen = difference(ones)
    as_large = sum(difference(random.sample(everybody, len(ones))) >= seen for _ in range(SHUFFLES))
    print(f"{measure},{fmean(ones):.1f},{fmean(others):.1f},{as_large / SHUFFLES:.1%}")
