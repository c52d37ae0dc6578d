Name: shop
ListenOn: :80
DataSource: 'a@tcp(db:3306)/x'
ReadSource: 'a@tcp(db:3306)/x'
