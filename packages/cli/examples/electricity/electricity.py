# /// script
# requires-python = ">=3.13"
# ///

# How much of its electricity a state gets from wind, sun and water, and what each year added. SQL does the work.
import csv
import sqlite3

database = sqlite3.connect(":memory:")
database.execute("CREATE TABLE electricity (year INTEGER, source TEXT, gigawatt_hours REAL)")
with open("electricity.csv") as file:
    lines = csv.reader(file)
    next(lines)
    database.executemany("INSERT INTO electricity VALUES (?, ?, ?)", lines)

QUERY = """
WITH shares AS (
  SELECT year, source, 100 * gigawatt_hours / SUM(gigawatt_hours) OVER (PARTITION BY year) AS share
  FROM electricity
)
SELECT year, ROUND(share, 1), ROUND(share - LAG(share) OVER (ORDER BY year), 1)
FROM shares
WHERE source = 'Renewables'
ORDER BY year
"""
print("year,percent,change")
for year, percent, change in database.execute(QUERY):
    print(year, percent, "" if change is None else f"{change:+}", sep=",")
