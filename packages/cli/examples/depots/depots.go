//go:build go1.27

// Places depots so that every city has one within reach. Each depot goes where it serves the most remaining cities.
package main

import (
	"encoding/csv"
	"fmt"
	"log"
	"math"
	"os"
	"slices"
	"strconv"
)

const earthRadiusKm = 6371

type city struct {
	name                string
	latitude, longitude float64 // radians
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: depots REACH_KM")
	}
	reach := must(strconv.ParseFloat(os.Args[1], 64))
	if !(reach >= 0) {
		log.Fatal("the reach must be 0 or more")
	}
	cities := readCities("capitals.csv")

	fmt.Println("depot,cities served")
	for remaining := cities; len(remaining) > 0; {
		depot := slices.MinFunc(cities, func(a, b city) int {
			return len(beyondReach(remaining, a, reach)) - len(beyondReach(remaining, b, reach))
		})
		unserved := beyondReach(remaining, depot, reach)
		fmt.Printf("%s,%d\n", depot.name, len(remaining)-len(unserved))
		remaining = unserved
	}
}

func readCities(path string) []city {
	file := must(os.Open(path))
	defer file.Close()

	var cities []city
	for _, row := range must(csv.NewReader(file).ReadAll())[1:] {
		cities = append(cities, city{row[2], parseDegrees(row[0]), parseDegrees(row[1])})
	}
	return cities
}

func parseDegrees(text string) float64 {
	return must(strconv.ParseFloat(text, 64)) * math.Pi / 180
}

func beyondReach(cities []city, depot city, reach float64) []city {
	return slices.DeleteFunc(slices.Clone(cities), func(other city) bool { return distanceKm(depot, other) <= reach })
}

func distanceKm(from, to city) float64 {
	north := math.Sin((to.latitude - from.latitude) / 2)
	east := math.Sin((to.longitude - from.longitude) / 2)
	haversine := north*north + math.Cos(from.latitude)*math.Cos(to.latitude)*east*east
	return 2 * earthRadiusKm * math.Asin(math.Sqrt(haversine))
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
