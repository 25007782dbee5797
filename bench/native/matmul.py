"""Small whole numbers keep the product exact, whatever the order of its sums."""
import numpy as np

size = 2600
matrix = (np.arange(size * size) % 7).astype(float).reshape(size, size)
print(int((matrix @ matrix).sum()))
