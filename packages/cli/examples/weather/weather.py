# /// script
# requires-python = ">=3.13"
# ///

# Rain and warmth of each month, from the daily records of a weather station.
import csv
from collections import defaultdict
from statistics import fmean

days = defaultdict(list)
with open("weather.csv") as file:
    for day in csv.DictReader(file):
        month = day["date"][5:7]
        days[month].append((float(day["precipitation"]), float(day["temp_max"])))

print("month,rainy days,mean high")
for month, records in sorted(days.items()):
    rainy = sum(rain > 0 for rain, _ in records) / len(records)
    print(f"{month},{rainy:.0%},{fmean(high for _, high in records):.1f}")
