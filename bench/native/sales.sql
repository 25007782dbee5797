WITH RECURSIVE sales(id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM sales WHERE id < 1500000)
SELECT 'shop' || (id * 7919 % 23) AS shop, count(*) AS orders, sum(id % 997) AS revenue
FROM sales GROUP BY shop ORDER BY shop;
