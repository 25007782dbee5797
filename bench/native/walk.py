"""Random walks in one long function call, counted in a dictionary."""
import random


def count_ends(walks, steps):
    random.seed(7)
    ends = {}
    for _ in range(walks):
        position = 0.0
        for _ in range(steps):
            position += random.random() - 0.5
        key = f"{round(position):+d}"
        ends[key] = ends.get(key, 0) + 1
    return ends


print(sorted(count_ends(500_000, 40).items()))
