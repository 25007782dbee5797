# /// script
# requires-python = ">=3.13"
# ///

# A report in words, from a table of figures: how deep a recession was, and who is back where they were.
import csv
from textwrap import fill

with open("employment.csv") as file:
    months = list(csv.DictReader(file))
sectors = [name for name in months[0] if name not in ("month", "nonfarm")]


def jobs(month, sector="nonfarm"):
    return float(month[sector]) * 1_000


def named(sector):
    return sector.replace("_", " ")


def listed(names):
    return " and ".join(filter(None, [", ".join(names[:-1]), names[-1]]))


peak = max(months[:36], key=jobs)
low = min(months[months.index(peak) :], key=jobs)
back = next(month for month in months if month["month"] > low["month"] and jobs(month) >= jobs(peak))
lost = jobs(peak) - jobs(low)
change = {sector: jobs(low, sector) / jobs(peak, sector) - 1 for sector in sectors}
worst = min(sectors, key=change.get)
grew = [named(sector) for sector in sectors if change[sector] > 0]
missing = [named(sector) for sector in sectors if jobs(months[-1], sector) < jobs(peak, sector)]

print("# Jobs in the United States\n")
for paragraph in (
    f"From {peak['month']} to {low['month']}, {lost:,.0f} jobs were lost, {lost / jobs(peak):.1%} of all. "
    f"It took until {back['month']} to get as many again.",
    f"The hardest hit was {named(worst)}, with {-change[worst]:.0%} fewer jobs. More people than before worked in {listed(grew)}.",
    f"In {months[-1]['month']}, fewer people than before the recession still worked in {listed(missing)}.",
):
    print(fill(paragraph, 80), end="\n\n")
